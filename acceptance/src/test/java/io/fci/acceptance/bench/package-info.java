/// Benchmarks on real nodes, beside peers on the same lab. `scripts/bench/run` starts them in the repository's root, in namespaces of
/// their own and without JUnit. Absent on purpose: assertions on time. Only a measurement that is invalid fails.
@NullMarked
package io.fci.acceptance.bench;

import org.jspecify.annotations.NullMarked;
