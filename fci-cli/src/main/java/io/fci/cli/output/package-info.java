/// Tables, JSON, hints and exit codes: everything that `fci` prints.
package io.fci.cli.output;
