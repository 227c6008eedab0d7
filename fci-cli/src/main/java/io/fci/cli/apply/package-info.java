/// `fci apply`, `diff` and `export`: plans the changes from the cluster's groups to those of files, and makes them.
package io.fci.cli.apply;
