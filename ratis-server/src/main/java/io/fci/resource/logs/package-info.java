/// Reads what the processes of groups printed, on this node and on others. Each node's guard keeps it, within its bounds.
///
/// Promise: nothing that decides waits for a disk here, and a slow reader costs no process anything. Deliberately absent:
/// copies elsewhere. Whoever wants output for longer sends it to a log service.
@NullMarked
package io.fci.resource.logs;

import org.jspecify.annotations.NullMarked;
