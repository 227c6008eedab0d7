package io.fci.consistency;

import io.fci.consistency.ApiRequest.Etag;
import io.fci.consistency.ApiRequest.Write;
import io.fci.consistency.RunPlan.Instruction;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Turns one client's generated instructions into calls, and starts again after the last one.
final class ClientProgram {
    /// A label with few values, so that groups enter and leave a selector.
    static final String TIER = "tier";
    static final String GOLD = "gold";

    /// A write that any client may send again.
    record Issued(String id, Write write) {}

    private final RecordingClient client;
    private final List<Instruction> instructions;
    private final CallLog log;
    private final List<Issued> issued;
    private int position;
    private int deliveryPosition;

    /// @param issued shared by all clients, so a repeat may overlap the original call; only grows
    ClientProgram(RecordingClient client, List<Instruction> instructions, CallLog log, List<Issued> issued) {
        this.client = client;
        this.instructions = instructions;
        this.log = log;
        this.issued = issued;
    }

    void step() {
        if (position == deliveryPosition) {
            client.deliverDelayed();
        }
        var instruction = instructions.get(position++ % instructions.size());
        var name = RunPlan.NAMES.get(instruction.name());
        var twin = RunPlan.NAMES.get(instruction.name() ^ 1);
        int choice = instruction.choice();
        var id = log.newId();
        var tier = choice % 3 == 0 ? "silver" : GOLD;
        var key = choice % 2 == 0 ? TIER : "by";
        ApiRequest request = switch (instruction.verb()) {
            case CREATE -> new ApiRequest.Create(name, id, Map.of(TIER, tier));
            case REPLACE -> new ApiRequest.Replace(name, id, Map.of(TIER, tier), Optional.empty());
            case REPLACE_IF_MATCH -> {
                var etag = etag(name, choice);
                // Read, modify, write may also remove the last label.
                yield new ApiRequest.Replace(name, id,
                        etag.isPresent() && choice % 4 == 0 ? Map.of() : Map.of(TIER, tier), etag);
            }
            case SET_LABEL -> new ApiRequest.Label(name, key, Optional.of(key.equals(TIER) ? tier : id));
            case REMOVE_LABEL -> new ApiRequest.Label(name, key, Optional.empty());
            case RENAME -> new ApiRequest.Rename(name, twin, Optional.empty());
            case RENAME_IF_MATCH -> new ApiRequest.Rename(name, twin, etag(name, choice));
            case DELETE -> new ApiRequest.Delete(name, Optional.empty());
            case DELETE_IF_MATCH -> new ApiRequest.Delete(name, etag(name, choice));
            case GET -> new ApiRequest.Get(name);
            case LIST -> new ApiRequest.ListAll();
            case REPEAT -> {
                if (!issued.isEmpty()) {
                    var earlier = issued.get(Math.max(0, issued.size() - 1 - choice * choice / 4));
                    client.call(earlier.id(), earlier.write());
                    yield new ApiRequest.Get(earlier.write().name());
                }
                yield new ApiRequest.Get(name);
            }
        };
        if (request instanceof Write write) {
            issued.add(new Issued(id, write));
        }
        if (request instanceof Write && instruction.delay() > 0) {
            deliveryPosition = position + instruction.delay();
            // The manual tells a caller to settle an unknown outcome in this way.
            if (client.callDelayed(id, request) instanceof ApiReply.MaybeDone) {
                client.call(id, request);
            }
        } else {
            client.call(id, request);
        }
    }

    /// Half of the time a fresh etag. Otherwise an older one, often of a group that had this name before.
    private Optional<Etag> etag(String name, int choice) {
        boolean fresh = choice % 2 == 0;
        if (fresh) {
            client.call(log.newId(), new ApiRequest.Get(name));
        }
        var known = client.etags(name);
        return known.isEmpty() ? Optional.empty() : Optional.of(known.get(fresh ? 0 : choice / 2 % known.size()));
    }
}
