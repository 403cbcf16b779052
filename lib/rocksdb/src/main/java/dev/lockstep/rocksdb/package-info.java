/**
 * The index of a store on disk, in RocksDB. Replicas find it through {@link
 * java.util.ServiceLoader}, so only programs that depend on this artifact get the native library.
 */
package dev.lockstep.rocksdb;
