/// Probe before start: finds resources that are active on this node outside their group, and reports them to the log.
/// [io.fci.core.preflight.ProbeSchedule] decides when to probe, and the core's rules decide what a finding blocks.
@NullMarked
package io.fci.node.probe;

import org.jspecify.annotations.NullMarked;
