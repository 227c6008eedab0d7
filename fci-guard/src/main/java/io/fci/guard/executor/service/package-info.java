/// Tracks readiness and the main process of forking, notifying and one-shot services.
package io.fci.guard.executor.service;
