package io.fci.resource.exec;

/// An agent could not be run or did not do what it was asked. The message is one clause that follows the name of what was asked.
public final class ProgramFailed extends Exception {
    private static final long serialVersionUID = 1L;

    public ProgramFailed(String why) {
        super(why);
    }

    public ProgramFailed(String why, Throwable cause) {
        super(why, cause);
    }
}
