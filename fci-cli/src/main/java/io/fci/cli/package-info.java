/// The `fci` command: what an operator types, over the client library and nothing the library lacks.
///
/// Promise: data on stdout, everything else on stderr; one line per error; the exit codes of [ExitCode]; no decoration unless
/// a terminal reads it. Deliberately absent: a configuration file, and any knowledge of how a cluster works.
///
/// ## The build converts picocli's class files
///
/// They have the Java 5 format, which JDK 25 leaves out of an AOT cache, so every command would load and verify them.
/// `packaging/aot/AddStackMaps.java` adds the stack maps of the Java 6 format, and leaves the code as it is.
package io.fci.cli;
