/// Services on every node and replicated data, with real servers on the nodes of a lab.
package io.fci.acceptance.replication;
