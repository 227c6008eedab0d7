/// File and exception utilities shared by the journal and the Ratis workarounds. Depends on the JDK only.
@NullMarked
package io.fci.consensus.ratis.support;

import org.jspecify.annotations.NullMarked;
