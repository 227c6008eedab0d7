/// Connections to the API ports of other nodes, for questions that do not go through the log.
///
/// Promise: a node that is back is reached by the next question, however long it was away.
@NullMarked
package io.fci.transport;

import org.jspecify.annotations.NullMarked;
