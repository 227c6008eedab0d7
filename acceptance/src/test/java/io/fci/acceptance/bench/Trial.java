package io.fci.acceptance.bench;

import io.fci.guard.protocol.Profile;
import java.util.List;

/// A part of `bench peers` that has labs and targets of its own, and runs FCI with its default profile.
interface Trial {
    Profile PROFILE = Profile.VM;
    String FCI = "FCI " + PROFILE.name();

    /// The values of `--case` that select it.
    List<String> cases();

    /// @param wanted at least one of its cases
    void run(List<String> wanted, List<Build> builds, Results results);

    void addTargets(Targets targets, String subject);

    String method();
}
