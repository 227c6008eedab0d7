/// Finds what a resource runs outside its cgroup and keeps it within reach of the kill. See docs/containment.md.
package io.fci.guard.containment;
