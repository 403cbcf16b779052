// Verifies Lockstep receipts and mirrors with golang.org/x/mod/sumdb alone.
//
//	go run verify.go TRUST PATH...
//
// Each PATH is a .tlog-proof file, the receipt of a typed call, or the folder of a mirror.
package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"
)

var (
	origin    string
	threshold int
	members   []note.Verifier
)

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "refused:", err)
		os.Exit(1)
	}
}

func require(holds bool, otherwise string) {
	if !holds {
		check(errors.New(otherwise))
	}
}

func readTrust(text string) {
	for _, field := range regexp.MustCompile(`(\w+): "?([^"\s]+)`).FindAllStringSubmatch(text, -1) {
		switch field[1] {
		case "prefix":
			origin = field[2] + "ledger"
		case "threshold":
			threshold = must(strconv.Atoi(field[2]))
		case "key":
			members = append(members, must(note.NewVerifier(field[2])))
		}
	}
}

// note.Open accepts one known signature, so the threshold is checked here.
func openCheckpoint(text string) tlog.Tree {
	opened := must(note.Open([]byte(text), note.VerifierList(members...)))
	require(len(opened.Sigs) >= threshold, "too few signatures")
	lines := strings.Split(opened.Text, "\n")
	require(len(lines) == 4 && lines[0] == origin, "not a checkpoint of this ledger")
	return tlog.Tree{N: must(strconv.ParseInt(lines[1], 10, 64)), Hash: must(tlog.ParseHash(lines[2]))}
}

// Returns the entry, and any opening after it.
func verifyReceipt(text string) []byte {
	head, checkpoint, _ := strings.Cut(text, "\n\n")
	lines := strings.Split(head, "\n")
	require(len(lines) >= 3 && lines[0] == "c2sp.org/tlog-proof@v1", "not a receipt")
	extra := must(base64.StdEncoding.DecodeString(strings.TrimPrefix(lines[1], "extra ")))
	require(len(extra) == 150 || len(extra) == 246, "not an entry")
	entry, opening := extra[:150], extra[150:]
	for i := 0; i < 2 && len(opening) > 0; i++ {
		salted := sha256.Sum256(bytes.Join([][]byte{{byte(i)}, opening[:32], opening[32+32*i:][:32]}, nil))
		require(entry[0] == 2 && bytes.Equal(salted[:], entry[86+32*i:][:32]), "not the entry's opening")
	}
	index := must(strconv.ParseInt(strings.TrimPrefix(lines[2], "index "), 10, 64))
	var proof tlog.RecordProof
	for _, line := range lines[3:] {
		proof = append(proof, must(tlog.ParseHash(line)))
	}
	tree := openCheckpoint(checkpoint)
	check(tlog.CheckRecord(proof, tree.N, tree.Hash, index, tlog.RecordHash(entry)))
	fmt.Printf("entry %d of %d\n", index, tree.N)
	return extra
}

// Prints the bytes that are proven. It does not check the words before them.
func verifyCall(text string) {
	parts := strings.Split(text, "c2sp.org/tlog-proof@v1")
	fields := strings.Fields(parts[0])
	require(len(fields) == 2*len(parts) && len(parts) > 1 && len(parts) < 4, "not a typed call's receipt")
	proves := func(extra []byte, kind byte, hash int, field int) {
		value := must(base64.StdEncoding.DecodeString(fields[2*field+1]))
		sum := sha256.Sum256(value)
		require(len(extra) == 246 && extra[1] == kind && bytes.Equal(sum[:], extra[182+32*hash:][:32]), "other bytes than the entry's")
		fmt.Printf("%s %q\n", []string{"command", "reply", "enrolment"}[field], value)
	}
	call := verifyReceipt("c2sp.org/tlog-proof@v1" + parts[1])
	proves(call, 0, 1, 1)
	proves(call, 0, 0, 0)
	if len(parts) == 3 {
		caller := verifyReceipt("c2sp.org/tlog-proof@v1" + parts[2])
		require(bytes.Equal(call[2:74], caller[2:74]), "another call's enrolment")
		proves(caller, 2, 0, 2)
	}
}

// Computes the root from the entries, and compares every tile of hashes on the way.
func verifyMirror(folder string) {
	read := func(name string) []byte { return must(os.ReadFile(filepath.Join(folder, name))) }
	tree := openCheckpoint(string(read("checkpoint")))
	var stored []tlog.Hash
	hashes := tlog.HashReaderFunc(func(indexes []int64) (found []tlog.Hash, _ error) {
		for _, index := range indexes {
			found = append(found, stored[index])
		}
		return
	})
	var entries int64
	for _, tile := range tlog.NewTiles(8, 0, tree.N) {
		// The paths of tlog hold the height. Its list may also name earlier partial tiles.
		name := strings.Replace(tile.Path(), "tile/8/", "tile/", 1)
		if tile.W < 256 && tile.N<<8+int64(tile.W) != tree.N>>(8*tile.L) {
			continue
		}
		if tile.L == 0 {
			for bundle := read(strings.Replace(name, "tile/0/", "tile/entries/", 1)); len(bundle) > 0; entries++ {
				end := 2 + int(binary.BigEndian.Uint16(bundle))
				stored = append(stored, must(tlog.StoredHashes(entries, bundle[2:end], hashes))...)
				bundle = bundle[end:]
			}
		}
		require(string(must(tlog.ReadTileData(tile, hashes))) == string(read(name)), name+" differs")
	}
	require(entries == tree.N && must(tlog.TreeHash(tree.N, hashes)) == tree.Hash, "the root differs")
	fmt.Printf("mirror of %d\n", tree.N)
}

func main() {
	require(len(os.Args) > 2, "usage: verify TRUST PATH...")
	readTrust(string(must(os.ReadFile(os.Args[1]))))
	for _, path := range os.Args[2:] {
		if must(os.Stat(path)).IsDir() {
			verifyMirror(path)
			continue
		}
		text := string(must(os.ReadFile(path)))
		if _, proof, isCall := strings.Cut(text, "\nlockstep-receipt@v1\n"); isCall {
			verifyCall(proof)
		} else {
			verifyReceipt(text)
		}
	}
}
