package io.fci.core.state;

/// The losses that the request for a new group has accepted. They belong to that request and not to the definition,
/// which may be applied again.
///
/// @param discardUnlogged the first start may empty PostgreSQL's unlogged tables
/// @param acceptDataLoss the source may lack data that a copy of a former group has
/// @param reuseStandbys other hosts keep data that the source contains
public record AdoptionTerms(boolean discardUnlogged, boolean acceptDataLoss, boolean reuseStandbys) {
    public static final AdoptionTerms LOSSLESS = new AdoptionTerms(false, false, false);
}
