package dev.lockstep.protocol.state;

import java.util.Iterator;
import java.util.NoSuchElementException;

/**
 * Things in an order, of which each knows its place: to add, to remove or to find one costs the
 * same however many there are, and nothing is hashed. Not thread-safe; to be changed while it is
 * gone through only by {@link Iterator#remove}.
 */
public final class Line<T> implements Iterable<T> {
  /** Where something stands, if it stands anywhere: in one line at a time. */
  public static final class Place<T> {
    private final T holder;
    private Line<T> line;
    private Place<T> before;
    private Place<T> after;

    /** A place for this in one line or another. */
    public Place(T holder) {
      this.holder = holder;
    }
  }

  /** Before the first and after the last. */
  private final Place<T> end = new Place<>(null);

  private int size;

  public Line() {
    end.before = end;
    end.after = end;
  }

  public int size() {
    return size;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  public boolean contains(Place<T> place) {
    return place.line == this;
  }

  /** The first, or null. */
  public T firstOrNull() {
    return end.after.holder;
  }

  /** The last, or null. */
  public T lastOrNull() {
    return end.before.holder;
  }

  /** The one behind this place of the line, or null. */
  public T afterOrNull(Place<T> place) {
    return place.after.holder;
  }

  /** Adds it behind the last, unless it is here; returns whether it was not. */
  public boolean add(Place<T> place) {
    if (place.line == this) {
      return false;
    }
    if (place.line != null) {
      throw new IllegalStateException(place.holder + " stands in another line");
    }
    place.line = this;
    place.before = end.before;
    place.after = end;
    end.before.after = place;
    end.before = place;
    size++;
    return true;
  }

  /** Returns whether it was here. */
  public boolean remove(Place<T> place) {
    if (place.line != this) {
      return false;
    }
    place.before.after = place.after;
    place.after.before = place.before;
    place.line = null;
    place.before = null;
    place.after = null;
    size--;
    return true;
  }

  /** Puts it behind the last, wherever it stood here. */
  public void moveToEnd(Place<T> place) {
    remove(place);
    add(place);
  }

  /** Removes all. */
  public void clear() {
    while (!isEmpty()) {
      remove(end.after);
    }
  }

  @Override
  public Iterator<T> iterator() {
    return new Iterator<>() {
      private Place<T> last;
      private Place<T> next = end.after;

      @Override
      public boolean hasNext() {
        return next != end;
      }

      @Override
      public T next() {
        if (next == end) {
          throw new NoSuchElementException();
        }
        last = next;
        next = next.after;
        return last.holder;
      }

      @Override
      public void remove() {
        Line.this.remove(last);
      }
    };
  }
}
