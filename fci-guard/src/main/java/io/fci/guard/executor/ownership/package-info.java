/// Records which epochs are open and which stop commands are pending, and checks the lease before each action.
package io.fci.guard.executor.ownership;
