/// Starts, signals and reaps the processes of resources, and stores their output.
package io.fci.guard.executor.process;
