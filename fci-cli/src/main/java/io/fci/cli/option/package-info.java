/// Options that several commands share, and converters from typed text to API values.
package io.fci.cli.option;
