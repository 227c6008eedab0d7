/// Visits every state of one suspended group: three voters, the owner's guard and launcher, and a successor that starts
/// as soon as the log allows. The holder, the acceptors and the clock comparison are the product's; the machine and the
/// log are modelled.
package io.fci.explore.suspension;
