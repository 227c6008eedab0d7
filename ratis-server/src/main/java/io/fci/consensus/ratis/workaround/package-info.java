/// All code that corrects a defect of Ratis or depends on its internals. Nothing here knows the replicated state.
///
/// `docs/raft-log.md` lists each workaround with its test, and is the checklist for an upgrade of Ratis.
@NullMarked
package io.fci.consensus.ratis.workaround;

import org.jspecify.annotations.NullMarked;
