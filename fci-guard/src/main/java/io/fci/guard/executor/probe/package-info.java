/// Checks prerequisites, and finds resources that are active outside their group. Changes nothing.
package io.fci.guard.executor.probe;
