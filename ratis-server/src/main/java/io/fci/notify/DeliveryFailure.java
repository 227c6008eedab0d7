package io.fci.notify;

import java.time.Duration;

/// Why one attempt failed.
///
/// @param summary quotes neither the destination nor any output, so every viewer may read it
/// @param detail continues the summary for administrators; may be empty
/// @param rejected the receiver refused the notification, so repeating it is unlikely to help
/// @param retryAfter how long the receiver has asked to be left alone
public record DeliveryFailure(String summary, String detail, boolean rejected, Duration retryAfter) {
    DeliveryFailure(String summary, String detail, boolean rejected) {
        this(summary, detail, rejected, Duration.ZERO);
    }
}
