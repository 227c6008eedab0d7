/// Hears from systemd, over D-Bus, which units run.
///
/// Promise: it needs no rights, and no class of the library is loaded before a unit is asked for. Deliberately absent: starts and stops,
/// which only the guard may cause, under its lease.
@NullMarked
package io.fci.resource.systemd;

import org.jspecify.annotations.NullMarked;
