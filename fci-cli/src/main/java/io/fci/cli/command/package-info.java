/// One class per `fci` command. Each parses its arguments, calls the client library and prints the result.
package io.fci.cli.command;
