/// Probe before start: finds resources that are active on this node outside their group, and reports them to the log.
/// [io.fci.core.duty.ProbeSchedule] decides when to probe, and the core's rules decide what a finding blocks.
@NullMarked
package io.fci.probe;

import org.jspecify.annotations.NullMarked;
