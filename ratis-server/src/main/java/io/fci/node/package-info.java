/// One node's hands-on half: makes this machine look like its orders, and keeps this node's life in the log.
///
/// Promise: nothing is done but in the name of an ownership that the log gave to this node's current incarnation, and what
/// happened is reported until the log has it. Deliberately absent: decisions about groups (core) and effects (hands).
///
/// ## A node drains itself on shutdown
///
/// The node marks itself as shutting down, waits one second, and then drains. The wait matters in a power failure, when
/// all machines shut down within moments: no node should hand its groups to another that is about to stop. An empty
/// node stays up while another node that is shutting down needs it for quorum. If the log commits no decision within 3
/// s, the node stops its groups on its own.
///
/// ## Reports are delayed and combined
///
/// Each log entry costs every node a disk write. A node therefore reports a stopped resource after 100 ms, unless it
/// has something else to report first. A release entry includes any unreported stops.
///
/// If no resource that has yet to start has a health check, the report of a start waits for the others, for 250 ms at
/// most. One command then carries them in their order, so the operation still records each step.
@NullMarked
package io.fci.node;

import org.jspecify.annotations.NullMarked;
