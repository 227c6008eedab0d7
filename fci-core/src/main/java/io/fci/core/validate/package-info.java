/// Compares the measurements of `fci validate` and the replicated state with their limits. It measures nothing itself,
/// and never turns an unknown into a pass.
package io.fci.core.validate;
