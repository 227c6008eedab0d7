/// One class per gRPC service of the public API. A new RPC goes here, and `ApiServer` registers its service.
@NullMarked
package io.fci.api.service;

import org.jspecify.annotations.NullMarked;
