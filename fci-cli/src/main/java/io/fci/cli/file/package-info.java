/// Reads group files: YAML or JSON, within limits on size and depth.
package io.fci.cli.file;
