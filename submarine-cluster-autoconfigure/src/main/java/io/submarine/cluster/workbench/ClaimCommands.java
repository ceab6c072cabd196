package io.submarine.cluster.workbench;

import java.time.Instant;
import java.time.format.DateTimeParseException;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.monitor.MemberRecord;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Compare;
import io.submarine.cluster.internal.protocol.Delete;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Get;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Transaction;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Builds the transactions that create, move and release claims. The fencing number of a
 * claim is the revision at which it was stored.
 */
final class ClaimCommands {

	private static final String CLAIMED_BY = "CLAIMED_BY";

	private static final String CLAIM_TIME = "CLAIM_TIME";

	private static final String START_ID = "INTP_START_ID";

	private ClaimCommands() {
	}

	static Command claim(Claim wanted, long lease) {
		Transaction.Builder transaction = Transaction.newBuilder()
			.addCompare(absent(key(wanted.groupId())))
			.addCompare(absent(MemberKeys.INTERPRETERS + wanted.groupId()))
			.addSuccess(put(wanted, lease));
		return command(transaction, wanted.groupId());
	}

	static Command move(Claim old, Claim wanted, long lease) {
		return command(ifExists(old).addSuccess(put(wanted, lease)), old.groupId());
	}

	static Command release(Claim claim) {
		Operation delete = Operation.newBuilder().setDelete(Delete.newBuilder().setKey(key(claim.groupId()))).build();
		return command(ifExists(claim).addSuccess(delete), claim.groupId());
	}

	private static Command command(Transaction.Builder transaction, String groupId) {
		return Command.newBuilder()
			.setReservedKeys(true)
			.setTransaction(
					transaction.addFailure(get(key(groupId))).addFailure(get(MemberKeys.INTERPRETERS + groupId)))
			.build();
	}

	static String key(String groupId) {
		return MemberKeys.CLAIMS + groupId;
	}

	static Claim read(Entry entry) {
		ObjectNode json = MemberRecord.parse(entry.getKey(), entry.getValue());
		return new Claim(entry.getKey().substring(MemberKeys.CLAIMS.length()), json.path(CLAIMED_BY).asString(""),
				json.path(MemberRecord.STARTED_FOR).asString(""), json.path(START_ID).asString(""),
				entry.getModRevision(), time(json.path(CLAIM_TIME).asString("")));
	}

	private static Instant time(String text) {
		try {
			return Instant.parse(text);
		}
		catch (DateTimeParseException ex) {
			return Instant.EPOCH;
		}
	}

	private static ByteString value(Claim claim) {
		ObjectNode json = JsonMapper.shared()
			.createObjectNode()
			.put(CLAIMED_BY, claim.claimedBy())
			.put(MemberRecord.STARTED_FOR, claim.server())
			.put(START_ID, claim.startId())
			.put(CLAIM_TIME, claim.time().toString());
		return ByteString.copyFrom(JsonMapper.shared().writeValueAsBytes(json));
	}

	private static Operation put(Claim claim, long lease) {
		return Operation.newBuilder()
			.setPut(Put.newBuilder().setKey(key(claim.groupId())).setValue(value(claim)).setLeaseId(lease))
			.build();
	}

	private static Operation get(String key) {
		return Operation.newBuilder().setGet(Get.newBuilder().setKey(key)).build();
	}

	private static Compare absent(String key) {
		return Compare.newBuilder().setKey(key).setRelation(Compare.Relation.EQUAL).setVersion(0).build();
	}

	/** After the data was replaced, another claim may have the same revision. */
	private static Transaction.Builder ifExists(Claim claim) {
		Compare equal = Compare.newBuilder().setKey(key(claim.groupId())).setRelation(Compare.Relation.EQUAL).build();
		return Transaction.newBuilder()
			.addCompare(equal.toBuilder().setModRevision(claim.fencing()))
			.addCompare(equal.toBuilder().setValue(value(claim)));
	}

}
