/// Generates the manual's reference from the daemon's sources.
package io.fci.reference;
