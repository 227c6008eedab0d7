/// The installed package on ordinary Debian servers. These tests learn what runs and what is mounted from the kernel,
/// not from FCI.
@NullMarked
package io.fci.acceptance.servers;

import org.jspecify.annotations.NullMarked;
