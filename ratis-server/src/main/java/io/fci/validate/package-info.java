/// Takes the measurements of `fci validate`; `io.fci.core.validate` judges them. Every measurement ends in bounded
/// time, sends only to members of the cluster, and proposes nothing to the log.
package io.fci.validate;
