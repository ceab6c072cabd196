package io.submarine.cluster.testing;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;

/**
 * The changes to a {@link SimulatedDisk}, and the fsyncs that each change still needs. A
 * power failure loses any subset of the changes that are not durable.
 * <p>
 * Files and directories are identified by node numbers, like inodes. The name of a
 * directory ends with a slash. An <em>image</em> maps each path on the disk to its
 * content, and lists a directory before its entries.
 */
final class DiskHistory {

	static final int ROOT = 0;

	/** Up to this number of relevant changes, all subsets are tried. */
	private static final int EXHAUSTIVE = 5;

	private final List<Change> changes = new ArrayList<>();

	private final Tree visible = new Tree();

	DiskHistory copy() {
		DiskHistory copy = new DiskHistory();
		this.changes.forEach((change) -> copy.add(change.effect(), change.unsynced()));
		return copy;
	}

	int size() {
		return this.changes.size();
	}

	Map<String, Integer> entries(int directory) {
		return new TreeMap<>(this.visible.entries(directory));
	}

	/** Returns the number of the new node, which is higher than all earlier numbers. */
	int create(int directory, String name) {
		int node = size() + 1;
		add((tree) -> tree.entries(directory).put(name, node), Set.of(directory));
		return node;
	}

	/** Records a change if the content differs from the visible content. */
	void write(int file, ByteString content) {
		if (!content.equals(this.visible.content(file))) {
			add((tree) -> tree.contents.put(file, content), Set.of(file));
		}
	}

	/** Deletes a directory entry by entry, so a part of the directory may survive. */
	void delete(int directory, String name) {
		int node = this.visible.entries(directory).get(name);
		entries(node).keySet().forEach((child) -> delete(node, child));
		add((tree) -> tree.entries(directory).remove(name, node), Set.of(directory));
	}

	/** A rename is atomic, and is durable once both directories have been fsynced. */
	void rename(int from, String oldName, int to, String newName) {
		int node = this.visible.entries(from).get(oldName);
		add((tree) -> {
			tree.entries(from).remove(oldName, node);
			tree.entries(to).put(newName, node);
		}, new HashSet<>(List.of(from, to)));
	}

	private void add(Consumer<Tree> effect, Set<Integer> unsynced) {
		effect.accept(this.visible);
		this.changes.add(new Change(effect, new HashSet<>(unsynced)));
	}

	void fsync(int node) {
		this.changes.forEach((change) -> change.unsynced().remove(node));
	}

	void syncAll() {
		this.changes.forEach((change) -> change.unsynced().clear());
	}

	/** Returns what a process reads as long as the power does not fail. */
	Map<String, ByteString> visibleImage() {
		return this.visible.image();
	}

	/** Returns what remains if all changes that are not durable are lost. */
	Map<String, ByteString> durableImage() {
		return imageWithout(pending(size()));
	}

	/**
	 * Returns images that a power failure can leave. They always include the loss of no
	 * change, of all changes, of each single change, and of all changes except one.
	 * @param limit the number of initial changes that may be lost
	 */
	Set<Map<String, ByteString>> imagesAfterPowerFailure(int limit) {
		List<Integer> pending = pending(limit);
		Map<String, ByteString> allLost = imageWithout(pending);
		Map<String, ByteString> noneLost = visibleImage();
		Set<Map<String, ByteString>> images = new LinkedHashSet<>(List.of(allLost, noneLost));
		List<Integer> relevant = new ArrayList<>();
		for (int change : pending) {
			Map<String, ByteString> oneLost = imageWithout(List.of(change));
			Map<String, ByteString> oneKept = imageWithout(
					pending.stream().filter((other) -> other != change).toList());
			images.add(oneLost);
			images.add(oneKept);
			// A change inside a directory that is durably deleted has no effect.
			if (!oneLost.equals(noneLost) || !oneKept.equals(allLost)) {
				relevant.add(change);
			}
		}
		if (relevant.size() <= EXHAUSTIVE) {
			IntStream.range(0, 1 << relevant.size())
				.mapToObj((subset) -> IntStream.range(0, relevant.size())
					.filter((bit) -> (subset & (1 << bit)) != 0)
					.mapToObj(relevant::get)
					.toList())
				.forEach((lost) -> images.add(imageWithout(lost)));
		}
		return images;
	}

	private List<Integer> pending(int limit) {
		return IntStream.range(0, limit)
			.filter((index) -> !this.changes.get(index).unsynced().isEmpty())
			.boxed()
			.toList();
	}

	private Map<String, ByteString> imageWithout(Collection<Integer> lost) {
		Set<Integer> skipped = new HashSet<>(lost);
		Tree tree = new Tree();
		for (int index = 0; index < size(); index++) {
			if (!skipped.contains(index)) {
				this.changes.get(index).effect().accept(tree);
			}
		}
		return tree.image();
	}

	/** The change is durable when no node is left in {@code unsynced}. */
	private record Change(Consumer<Tree> effect, Set<Integer> unsynced) {
	}

	private static final class Tree {

		private final Map<Integer, Map<String, Integer>> directories = new HashMap<>();

		private final Map<Integer, ByteString> contents = new HashMap<>();

		Map<String, Integer> entries(int directory) {
			return this.directories.computeIfAbsent(directory, (node) -> new HashMap<>());
		}

		ByteString content(int file) {
			return this.contents.getOrDefault(file, ByteString.EMPTY);
		}

		Map<String, ByteString> image() {
			Map<String, ByteString> image = new TreeMap<>();
			collect(ROOT, "", image);
			return image;
		}

		private void collect(int directory, String path, Map<String, ByteString> image) {
			this.directories.getOrDefault(directory, Map.of()).forEach((name, node) -> {
				image.put(path + name, content(node));
				collect(node, path + name, image);
			});
		}

	}

}
