package io.fci.api.service;

import com.google.protobuf.FieldMask;
import com.google.protobuf.util.FieldMaskUtil;
import io.fci.api.call.Statuses;
import io.fci.core.state.Names;
import io.fci.v1.ErrorReason;
import io.fci.v1.UpdateGroupRequest;
import io.grpc.StatusRuntimeException;

/// Applies the fields that an update names to a stored group.
final class GroupMerge {
    private static final String LABEL = "labels.";

    private GroupMerge() {}

    static io.fci.v1.Group merged(UpdateGroupRequest request, io.fci.v1.Group stored) {
        var given = request.getGroup();
        var merged = stored.toBuilder();
        if (request.getUpdateMask().getPathsCount() == 0) {
            if (given.hasSpec()) {
                merged.setSpec(given.getSpec());
            }
            if (given.getLabelsCount() > 0) {
                merged.clearLabels().putAllLabels(given.getLabelsMap());
            }
            return merged.build();
        }
        for (var path : request.getUpdateMask().getPathsList()) {
            merge(path, given, merged);
        }
        return merged.build();
    }

    private static void merge(String path, io.fci.v1.Group given, io.fci.v1.Group.Builder merged) {
        if (path.equals("labels")) {
            merged.clearLabels().putAllLabels(given.getLabelsMap());
        } else if (path.startsWith(LABEL)) {
            // Keys may have dots in them, so the rest is one key; field masks know no maps.
            var key = path.substring(LABEL.length());
            if (given.containsLabels(key)) {
                merged.putLabels(key, given.getLabelsOrThrow(key));
            } else {
                merged.removeLabels(key);
            }
        } else if ((path.equals("spec") || path.startsWith("spec."))
                && FieldMaskUtil.isValid(io.fci.v1.Group.class, path)) {
            var replace = new FieldMaskUtil.MergeOptions().setReplaceMessageFields(true).setReplaceRepeatedFields(true)
                    .setReplacePrimitiveFields(true);
            FieldMaskUtil.merge(FieldMask.newBuilder().addPaths(path).build(), given, merged, replace);
        } else {
            throw unknownPath(path);
        }
    }

    private static StatusRuntimeException unknownPath(String path) {
        return Statuses.of(ErrorReason.ERROR_REASON_INVALID_FIELD, "update path '" + Names.abbreviate(path)
                + "' is not one that can be changed; use 'spec', 'labels' or a path in them, like"
                + " 'spec.placement.preferred_nodes' or 'labels.team'", "field", "update_mask");
    }
}
