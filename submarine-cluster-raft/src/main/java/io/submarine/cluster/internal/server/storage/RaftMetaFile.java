package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.submarine.cluster.internal.server.CheckedProperties;
import io.submarine.cluster.internal.server.ServerStartException;
import org.jspecify.annotations.Nullable;

/**
 * The file that stores the current Raft term and this server's vote in that term. A
 * server that loses or misreads this file could vote twice in one term, which could elect
 * two leaders. The file therefore has a checksum and is made durable before a vote is
 * sent.
 *
 * @param serverId the ID of the server that cast the vote
 * @param term the current term
 * @param votedFor the candidate that received the vote, or the empty peer if the server
 * has not voted
 */
public record RaftMetaFile(int serverId, long term, PeerId votedFor) {

	static final String NAME = "raft_meta";

	void write(Path directory) throws IOException {
		Map<String, String> properties = new LinkedHashMap<>();
		properties.put("server-id", Integer.toString(this.serverId));
		properties.put("term", Long.toString(this.term));
		properties.put("voted-for", this.votedFor.toString());
		CheckedProperties.write(directory.resolve(NAME), properties);
	}

	public static RaftMetaFile read(Path directory) {
		Path file = directory.resolve(NAME);
		Map<String, String> properties = CheckedProperties.read(file);
		try {
			return new RaftMetaFile(Integer.parseInt(properties.getOrDefault("server-id", "")),
					Long.parseLong(properties.getOrDefault("term", "")),
					IdentityFile.voter(properties.getOrDefault("voted-for", "")));
		}
		catch (IllegalArgumentException ex) {
			throw ServerStartException.corrupt(file,
					"is corrupt: the server ID or the term is not a number, or the vote is not a valid address", ex);
		}
	}

	static RaftMetaFile first(int serverId) {
		return new RaftMetaFile(serverId, 0, PeerId.emptyPeer());
	}

	/**
	 * Replaces JRaft's default storage for the term and the vote. The default
	 * implementation has no checksum, treats a server without the file as new, and can
	 * run out of memory when it reads a corrupt file. JRaft calls this storage while
	 * holding the node's lock.
	 */
	static final class Storage implements RaftMetaStorage {

		private final Path directory;

		private RaftMetaFile meta = first(0);

		private @Nullable NodeImpl node;

		private boolean closed;

		private volatile boolean writing;

		Storage(Path directory) {
			this.directory = directory;
		}

		@Override
		public boolean init(RaftMetaStorageOptions options) {
			this.node = options.getNode();
			this.meta = read(this.directory);
			return true;
		}

		@Override
		public synchronized void shutdown() {
			this.closed = true;
		}

		@Override
		public long getTerm() {
			return this.meta.term;
		}

		@Override
		public boolean setTerm(long term) {
			return setTermAndVotedFor(term, this.meta.votedFor);
		}

		@Override
		public PeerId getVotedFor() {
			return this.meta.votedFor;
		}

		@Override
		public boolean setVotedFor(PeerId votedFor) {
			return setTermAndVotedFor(this.meta.term, votedFor);
		}

		@Override
		public boolean setTermAndVotedFor(long term, PeerId votedFor) {
			this.meta = new RaftMetaFile(this.meta.serverId, term, votedFor);
			this.writing = true;
			try {
				return write();
			}
			catch (IOException ex) {
				if (this.node != null) {
					this.node.onError(new RaftException(ErrorType.ERROR_TYPE_META, RaftError.EIO,
							"the term and vote could not be written to %s: %s", this.directory.resolve(NAME), ex));
				}
				return false;
			}
			finally {
				this.writing = false;
			}
		}

		boolean isWriting() {
			return this.writing;
		}

		private synchronized boolean write() throws IOException {
			if (!this.closed) {
				this.meta.write(this.directory);
			}
			return !this.closed;
		}

	}

}
