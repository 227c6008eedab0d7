/// The Java client of an FCI cluster. Start with [io.fci.client.FciClient]; the data types are the messages of `io.fci.v1`.
///
/// Every call ends within its time budget. A mutation keeps one request id through all retries, so it takes effect at
/// most once. The type of an exception tells whether a mutation may have taken effect.
///
/// The client uses only the `io.grpc` API, so it works with any gRPC transport.
package io.fci.client;
