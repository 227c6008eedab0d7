/// Runs generated client programs and faults against three real nodes, and checks the recorded history.
///
/// The model and the checkers use no product code. `docs/consistency.md` describes what they check.
package io.fci.consistency;
