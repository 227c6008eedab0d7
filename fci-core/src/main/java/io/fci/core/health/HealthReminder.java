package io.fci.core.health;

/// Something that is due soon and may be intended. Unlike a [Problem], it does not affect the verdict.
///
/// @param code part of the API
/// @param subject as in the API
/// @param remedy the operator's next step
public record HealthReminder(String code, String subject, String message, String remedy) {}
