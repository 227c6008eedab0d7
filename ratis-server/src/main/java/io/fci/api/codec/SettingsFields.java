package io.fci.api.codec;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import io.fci.core.command.Command;
import io.fci.core.state.ClusterSetting;
import io.fci.core.state.ClusterSettings;
import io.fci.v1.Settings;
import java.util.TreeMap;

/// Translates the cluster's settings. Each is the field of [Settings] that has its key as the name.
public final class SettingsFields {
    private SettingsFields() {}

    public static Settings write(ClusterSettings settings) {
        var message = Settings.newBuilder();
        for (var setting : ClusterSetting.values()) {
            message.setField(fieldOf(setting), Durations.of(settings.millis(setting)));
        }
        return message.build();
    }

    public static Command.ChangeSettings read(String field, Settings changes) {
        UnknownFields.refuse(field, changes);
        var values = new TreeMap<ClusterSetting, Long>();
        for (var setting : ClusterSetting.values()) {
            if (changes.hasField(fieldOf(setting))) {
                values.put(setting, millis(field, setting, (Duration) changes.getField(fieldOf(setting))));
            }
        }
        if (values.isEmpty()) {
            throw Malformed.field(field, "the request changes no setting; give at least one");
        }
        return new Command.ChangeSettings(values);
    }

    /// @param parent the path of the message that has the value
    static long millis(String parent, ClusterSetting setting, Duration value) {
        return Durations.millis(parent + "." + setting.key(), setting.key(), value, 0, setting.maxMillis());
    }

    private static FieldDescriptor fieldOf(ClusterSetting setting) {
        return Settings.getDescriptor().findFieldByName(setting.key());
    }
}
