/// The Ratis state machine: applies committed entries and publishes the resulting state.
@NullMarked
package io.fci.consensus.ratis.statemachine;

import org.jspecify.annotations.NullMarked;
