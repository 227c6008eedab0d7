/// A user's key and certificate: generating them, and the directory that holds them.
package io.fci.cli.credentials;
