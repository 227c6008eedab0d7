/// Translates keepalived configurations into groups: preprocesses, parses, maps, and reports on every directive.
package io.fci.cli.keepalived;
