/// Large and busy services under faults, with default settings and all CPUs busy.
///
/// A row is one `Service` and one `Event`. `Trial` runs it, and `Row` holds the result and the acceptance rules. Every
/// figure comes from clients, the kernel or the service itself. The cluster's status only decides when to go on.
@NullMarked
package io.fci.acceptance.workloads;

import org.jspecify.annotations.NullMarked;
