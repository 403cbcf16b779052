package dev.lockstep.apps.contract.wasm;

import org.jspecify.annotations.NullMarked;

/**
 * Passes bytes to and from a contract. A region is three little-endian numbers of 32 bits in its
 * memory: offset, capacity and length. Each byte costs 1 gas.
 */
@NullMarked
record Regions(Machine machine, Gas gas) {
  private static final int BYTES = 12;

  private record Region(int address, int offset, int capacity, int length) {}

  private Region at(long pointer) {
    Memory memory = machine.memory();
    long size = (long) memory.pages() * Memory.PAGE_BYTES;
    int address = (int) pointer;
    if (address <= 0 || address > size - BYTES) {
      throw new Trap("it passed a region outside its memory");
    }
    long offset = Integer.toUnsignedLong(memory.readInt(address));
    long capacity = Integer.toUnsignedLong(memory.readInt(address + 4L));
    long length = Integer.toUnsignedLong(memory.readInt(address + 8L));
    if (length > capacity || offset + capacity > size) {
      throw new Trap("it passed a region outside its memory");
    }
    return new Region(address, (int) offset, (int) capacity, (int) length);
  }

  byte[] read(long pointer, int most, String what) {
    Region region = at(pointer);
    if (region.length > most) {
      throw new Trap(
          what + " has " + region.length + " bytes, and at most " + most + " are allowed");
    }
    return readUpTo(pointer, most);
  }

  byte[] readUpTo(long pointer, int most) {
    Region region = at(pointer);
    int length = Math.min(region.length, most);
    gas.charge(length);
    return machine.memory().read(region.offset, length);
  }

  void write(long pointer, byte[] bytes) {
    Region region = at(pointer);
    if (bytes.length > region.capacity) {
      throw new Trap("it passed a region that is too small");
    }
    gas.charge(bytes.length);
    machine.memory().write(region.offset, bytes);
    machine.memory().writeInt(region.address + 8L, bytes.length);
  }

  /** Has the contract allocate a region, and fills it. */
  long allocate(byte[] bytes) {
    long pointer = machine.call("allocate", bytes.length);
    write(pointer, bytes);
    return pointer;
  }
}
