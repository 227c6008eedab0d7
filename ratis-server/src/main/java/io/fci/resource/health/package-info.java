/// Asks a process of this node whether it serves: TCP, HTTP, gRPC.
///
/// Promise: each question ends within its time, whoever is asked and whatever is answered, and nobody but this node is asked.
///
/// Deliberately absent: when to ask, and what follows from an answer.
@NullMarked
package io.fci.resource.health;

import org.jspecify.annotations.NullMarked;
