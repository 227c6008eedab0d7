/// The Java libraries in other projects: with their dependency versions, and under programs compiled against earlier releases.
package io.fci.acceptance.compatibility;
