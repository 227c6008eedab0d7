package io.fci.consensus.ratis.support;

/// Work that has to go on for as long as the process does. Who runs it again and again for us stops without a word when it throws, and
/// the node would look alive without it.
public record Vital(Runnable work, Fatal fatal) implements Runnable {
    @Override
    public void run() {
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            fatal.because(e);
        }
    }
}
