package dev.lockstep.gate;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One occurrence of a hazard.
 *
 * @param site in the author's own code
 * @param what the method or field
 * @param library where it happens, if that is in a library which the site calls
 * @param order the open order from which it follows, if it does
 */
@NullMarked
record Source(
    Hazard hazard, Site site, String what, @Nullable Site library, @Nullable Source order) {
  Source(Hazard hazard, Site site, String what, @Nullable Site library) {
    this(hazard, site, what, library, null);
  }

  Finding finding(boolean reachesData) {
    String place = library == null ? "" : " in " + library;
    return new Finding(
        "%s: %s%s %s; %s".formatted(site, what, place, hazard.fault, hazard.remedy),
        reachesData,
        hazard == Hazard.MISSING || hazard == Hazard.UNLINKED);
  }
}
