package io.fci.cli.output;

import io.fci.client.ConflictException;
import io.fci.client.DeniedException;
import io.fci.client.FciException;
import io.fci.client.InvalidException;
import io.fci.client.LimitException;
import io.fci.client.NotFoundException;
import io.fci.client.OperationFailedException;
import io.fci.client.PreconditionException;
import io.fci.client.ServerException;
import io.fci.client.UnavailableException;
import io.fci.client.WaitTimedOutException;

/// What scripts see. Stable: a number is never given another meaning.
public enum ExitCode {
    OK(0, "Success"), OTHER(1, "Any other error"), USAGE(2, "Invalid command or request"), NOT_FOUND(3,
            "Not found"), CONFLICT(4, "Conflict: exists, changed or busy"), PRECONDITION(5,
                    "Not possible in the current state"), UNAVAILABLE(6, "No node reachable, or no quorum"), DENIED(7,
                            "Permission denied"), WAIT_TIMED_OUT(8,
                                    "Timed out; the operation continues"), OPERATION_FAILED(9,
                                            "The operation failed"), DIFFERENT(10, "fci diff found differences");

    private final int number;
    private final String meaning;

    ExitCode(int number, String meaning) {
        this.number = number;
        this.meaning = meaning;
    }

    public String meaning() {
        return meaning;
    }

    public int number() {
        return number;
    }

    public static ExitCode of(FciException e) {
        return switch (e) {
            case InvalidException invalid -> USAGE;
            case NotFoundException notFound -> NOT_FOUND;
            case ConflictException conflict -> CONFLICT;
            case PreconditionException precondition -> PRECONDITION;
            case UnavailableException unavailable -> UNAVAILABLE;
            case DeniedException denied -> DENIED;
            case WaitTimedOutException waiting -> WAIT_TIMED_OUT;
            case OperationFailedException failed -> OPERATION_FAILED;
            // An oversized object is a wrong request; other limits depend on the state of the cluster.
            case LimitException limit -> limit.metadata().containsKey("size") ? USAGE : OTHER;
            case ServerException bug -> OTHER;
        };
    }
}
