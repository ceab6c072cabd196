package io.submarine.cluster.internal.actuator.endpoint;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.protobuf.ByteString;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.protocol.Incident;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.stats.DatabaseView;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.stats.ReplicaView;
import io.submarine.cluster.internal.stats.RetryQueueView;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.stats.VotersView;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.member.MemberReport;
import io.submarine.cluster.metadata.ClusterLeases;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.willThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;

/** Tests the HTTP status codes and JSON bodies of the endpoint's responses. */
class ClusterEndpointTests {

	private static final RetryQueueView QUEUE = new RetryQueueView(7, 900, Duration.ofSeconds(3), 1, 2);

	private static final String NAME = "submarine-server";

	private static final ServerAddress SELF = new ServerAddress("a", 1);

	private static final ServerAddress PEER = new ServerAddress("b", 2);

	private static final Instant TIME = Instant.parse("2026-01-02T03:04:05Z");

	/**
	 * Has the same settings as the mapper that Spring Boot uses for Actuator endpoints.
	 */
	private final JsonMapper json = JsonMapper.builder()
		.changeDefaultPropertyInclusion((value) -> value.withValueInclusion(JsonInclude.Include.NON_NULL)
			.withContentInclusion(JsonInclude.Include.NON_NULL))
		.disable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS, DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
		.build();

	private final Cluster cluster = mock(Cluster.class);

	private final MonitoredServer server = mock(MonitoredServer.class);

	private final ReplicaView replica = mock(ReplicaView.class);

	private final ClusterMembers members = mock(ClusterMembers.class);

	private ClusterEndpoint endpoint;

	private ClusterEndpointWebExtension web;

	@BeforeEach
	void run() {
		ClusterView view = view(RaftRole.LEADER, SELF);
		given(this.cluster.name()).willReturn(NAME);
		given(this.cluster.view()).willReturn(view);
		given(this.cluster.members()).willReturn(this.members);
		given(this.server.cluster()).willReturn(NAME);
		given(this.server.address()).willReturn(SELF);
		given(this.server.view()).willReturn(view);
		given(this.server.voters()).willReturn(VotersView.NONE);
		given(this.server.stats()).willReturn(new ServerStats(12, 10, 7, 1, Map.of(PEER, 5L),
				new ServerStats.Writes(4, 400), new ServerStats.Feed(6, 60),
				new ServerStats.Store(20, 2_000, 9_000, 21, 900, 22), new ServerStats.Members(31, 32),
				new ServerStats.Disk(40_000, 41, 42, TIME), new ServerStats.Port(50, Map.of(), 52, 53)));
		given(this.server.replica()).willReturn(Optional.of(this.replica));
		given(this.replica.revision()).willReturn(42L);
		createEndpoint(this.server);
	}

	private void createEndpoint(@Nullable MonitoredServer own) {
		this.endpoint = new ClusterEndpoint(List.of(new ClusterParts(this.cluster, own, own, null, () -> QUEUE, null)),
				ClusterEndpoint.ShowEntries.KEYS, null);
		this.web = new ClusterEndpointWebExtension(this.endpoint, true, Map::of,
				new EndpointAccess(List.of(), () -> false));
	}

	private static ClusterView view(RaftRole role, @Nullable ServerAddress leader) {
		return new ClusterView(NAME, SELF.toString(), role, ClusterStatus.AVAILABLE, leader, 3, 42, 7,
				List.of(SELF, PEER), Duration.ofMillis(1_500), null);
	}

	@Test
	void databaseModeShowsTheLogAndNeitherAQuorumNorRaftOperations() {
		given(this.server.voters())
			.willReturn(new VotersView(List.of(new VotersView.Server(SELF, null, true, true, null)), null));
		DatabaseView database = new DatabaseView(null, Duration.ofMillis(50), 7, 900, TIME, Duration.ZERO);
		this.endpoint = new ClusterEndpoint(
				List.of(new ClusterParts(this.cluster, this.server, this.server, () -> database, () -> QUEUE, null)),
				ClusterEndpoint.ShowEntries.KEYS, null);
		assertThat(this.json.writeValueAsString(this.endpoint.status(NAME)))
			.contains("\"database\":{\"lag\":\"PT0.05S\",\"logRows\":7,\"logBytes\":900,")
			.doesNotContain("quorum", "diskFreeBytes", "connections");
		assertThat(this.json.writeValueAsString(this.endpoint.look(NAME, "servers", null, null, null, null)))
			.doesNotContain("voter", "reachable");
		for (String operation : List.of("transfer-leadership", "recover")) {
			assertThatExceptionOfType(EndpointProblemException.class)
				.isThrownBy(
						() -> this.endpoint.operate(NAME, operation, null, null, null, null, null, null, null, null))
				.withMessageContaining("only to a server list");
		}
	}

	@Test
	void statusOfEachClusterIsShown() {
		String status = """
				{"cluster":"submarine-server","displayName":"submarine-server",\
				"self":"a:1","role":"LEADER","status":"AVAILABLE","leader":"a:1","term":3,\
				"revision":42,"staleness":"PT1.5S","drained":false,"server":{"lastIndex":12,"committedIndex":10,\
				"appliedIndex":7,"waitingChanges":4,"feedReaders":6,"entries":20,"storeBytes":2000,"maxStoreBytes":9000,\
				"logBytes":41,"diskFreeBytes":40000,"lastSnapshot":"2026-01-02T03:04:05Z","connections":50}}""";
		assertThat(this.json.writeValueAsString(this.endpoint.clusters()))
			.isEqualTo("{\"clusters\":{\"submarine-server\":" + status + "}}");
		assertAnswer(this.web.status(null, NAME), 200, status);
		assertShown("status", status);
	}

	@Test
	void clientOmitsServerStatisticsAndRejectsServerOnlyRequests() {
		createEndpoint(null);
		given(this.cluster.view()).willReturn(view(RaftRole.CLIENT, null));
		assertShown("status", """
				{"cluster":"submarine-server","displayName":"submarine-server",\
				"self":"a:1","role":"CLIENT","status":"AVAILABLE","term":3,"revision":42,\
				"staleness":"PT1.5S","drained":false}""");
		assertShown("servers",
				"""
						{"servers":[{"address":"a:1","self":true,"leader":false},{"address":"b:2","self":false,"leader":false}]}""");
		assertProblem(look("leases"), 409, "This instance is not a server of cluster 'submarine-server'");
		assertProblem(operate("snapshot", null), 409, "This instance is not a server of cluster 'submarine-server'");
	}

	@Test
	void serverShowsPeerReachabilityLagAndWhatTheClusterWaitsFor() {
		given(this.server.voters()).willReturn(new VotersView(List.of(new VotersView.Server(SELF, 11, true, true, null),
				new VotersView.Server(PEER, 12, false, false, 5L)), "start b:2"));
		assertShown("servers", """
				{"leader":"a:1","waitingFor":"start b:2","servers":[\
				{"address":"a:1","self":true,"leader":true,"id":11,"voter":true,"reachable":true},\
				{"address":"b:2","self":false,"leader":false,"id":12,"voter":false,"reachable":false,"lag":5}]}""");
		assertThat(look("status").getBody()).extracting("waitingFor").isEqualTo("start b:2");
	}

	@Test
	void nonVotingServerRespondsWith503ToRequestsForEntriesOrChanges() {
		given(this.server.view()).willReturn(view(RaftRole.CLIENT, null));
		assertProblem(look("entries"), 503, "Send the request to another server");
		assertProblem(look("tree"), 503, "Send the request to another server");
		assertProblem(look("changes"), 503, "Send the request to another server");
	}

	@Test
	void recoveryNeedsValidAddressesAndReportsItsOutcome() {
		assertProblem(operate("recover", null), 400, "The parameter 'lost'");
		assertProblem(operate("recover", "b:2,c:x"), 400, "c:x");
		verify(this.server, never()).recover(any());
		given(this.server.recover(List.of(PEER, new ServerAddress("c", 3)))).willReturn("start them empty")
			.willThrow(new IllegalStateException("a:1 leads"), new UncheckedIOException(new IOException("disk full")));
		assertDone("recover", "b:2, c:3", "start them empty");
		assertProblem(operate("recover", "b:2,c:3"), 409, "a:1 leads");
		assertProblem(operate("recover", "b:2,c:3"), 503, "disk full", "UNKNOWN");
	}

	@Test
	void membersAreShownWithTheirLastHeartbeats() {
		given(this.members.list()).willReturn(List.of(member("a:1")));
		given(this.members.reports()).willReturn(Map.of("a:1", new MemberReport(TIME, Map.of("CPU_USED", 0.5))));
		assertShown("members", """
				{"revision":42,"current":true,"staleness":"PT1.5S","total":1,"suspect":0,\
				"members":[{"id":"a:1","kind":"SERVER","state":"UP",\
				"host":"a","port":8080,"incarnation":9,"startedAt":"2026-01-02T03:04:05Z",\
				"heartbeat":"2026-01-02T03:04:05Z","attributes":{"zone":"x"},"usage":{"CPU_USED":0.5}}]}""");
	}

	@Test
	void memberListIsCompleteByDefaultAndSupportsPagedSearch() {
		given(this.members.list()).willReturn(IntStream.range(0, 150).mapToObj((i) -> member("Web-" + i)).toList());
		assertThat(this.json.convertValue(look("members").getBody(), ClusterDescriptors.Members.class).members())
			.hasSize(150);
		ClusterDescriptors.Members page = this.json.convertValue(
				this.web.look(null, NAME, "members", 2, "Web-14", null, "wEB-14").getBody(),
				ClusterDescriptors.Members.class);
		assertThat(page.members()).extracting("id").containsExactly("Web-140", "Web-141");
		assertThat(page.total()).isEqualTo(11);
		assertThat(page.next()).isEqualTo("Web-141");
	}

	@Test
	void quorumSizeStillIncludesAServerThatLostItsDisk() {
		given(this.server.voters()).willReturn(new VotersView(List.of(new VotersView.Server(SELF, 11, true, true, 0L),
				new VotersView.Server(PEER, 12, false, true, null)), null));
		assertThat(look("status").getBody()).extracting("quorum")
			.isEqualTo(Map.of("voters", 2, "reachable", 1, "needed", 2));
	}

	@Test
	void timesAndDurationsAreTextSoThatAnyJsonLibraryCanWriteThem() {
		assertThat(look("status").getBody()).extracting("staleness", "server.lastSnapshot")
			.containsExactly("PT1.5S", "2026-01-02T03:04:05Z");
	}

	@Test
	void operationAddressedToAnotherInstanceIsRejected() {
		assertProblem(
				this.web.operate(null, NAME, "drain", null, null, null, null, null, null, null, null, "b:2", null), 409,
				"The request is intended for instance b:2, but was received by a:1");
		verify(this.cluster, never()).drain(any());
	}

	private static ClusterMember member(String id) {
		return new ClusterMember(id, ClusterMember.Kind.SERVER, NAME, "a", 8080, null, ClusterMember.State.UP, 9, TIME,
				Map.of("zone", "x"));
	}

	@Test
	void leasesAreShownInPages() {
		ReplicaView.Lease lease = new ReplicaView.Lease(8, Duration.ofSeconds(9), false, 1, List.of("notes/7"));
		given(this.replica.leaseCount()).willReturn(2);
		given(this.replica.leases(7, 2)).willReturn(List.of(lease, lease));
		given(this.replica.leases(8, 101)).willReturn(List.of(lease));
		String shown = "{\"id\":8,\"ttl\":\"PT9S\",\"session\":false,\"entries\":1,\"keys\":[\"notes/7\"]}";
		assertAnswer(this.web.look(null, NAME, "leases", 1, "7", null, null), 200,
				"{\"revision\":42,\"total\":2,\"leases\":[" + shown + "],\"next\":8}");
		assertAnswer(this.web.look(null, NAME, "leases", null, "8", null, null), 200,
				"{\"revision\":42,\"total\":2,\"leases\":[" + shown + "]}");
	}

	@Test
	void retryQueueRecentChangesQuotasAndLimitsAreShown() {
		given(this.replica.feedFirstRevision()).willReturn(5L);
		given(this.replica.recentChanges(100, Long.MAX_VALUE))
			.willReturn(List.of(new ReplicaView.Change(42, TIME, "PUT", "notes/7", Map.of())));
		given(this.replica.limits()).willReturn(new ReplicaView.Limits(1, 2, 3, 4, 5, 6, 7));
		assertShown("queue", "{\"depth\":7,\"bytes\":900,\"oldestAge\":\"PT3S\",\"rejected\":1,\"retried\":2}");
		assertShown("changes", """
				{"firstRevision":5,"revision":42,"changes":[{"revision":42,"time":"2026-01-02T03:04:05Z","kind":"PUT",\
				"about":"notes/7","details":{}}]}""");
		assertShown("quotas", "{\"quotas\":[]}");
		assertShown("local-state", "{\"checked\":false,\"findings\":[]}");
		assertShown("limits", """
				{"limits":{"maxValueBytes":1,"maxStoreBytes":2,"maxTransactionOperations":3,"maxLeases":4,\
				"maxSessionWindow":5,"feedMaxItems":6,"feedMaxBytes":7}}""");
	}

	private WebEndpointResponse<?> look(String part) {
		return this.web.look(null, NAME, part, null, null, null, null);
	}

	private void assertShown(String part, String body) {
		assertAnswer(look(part), 200, body);
	}

	private void assertAnswer(WebEndpointResponse<?> answer, int status, String body) {
		assertThat(this.json.writeValueAsString(answer.getBody())).isEqualTo(body);
		assertThat(answer.getStatus()).isEqualTo(status);
	}

	@Test
	void invalidRequestGetsAProblemDetailResponse() {
		assertProblem(this.web.status(null, "other"), 404, "This instance does not belong to a cluster named 'other'");
		assertProblem(look("nothing"), 404, "Unknown part 'nothing'");
		assertProblem(this.web.look(null, NAME, "changes", 0, null, null, null), 400, "between 1 and 1000");
		assertProblem(operate("dance", null), 404, "Unknown operation 'dance'");
		assertProblem(operate("transfer-leadership", "a:b"), 400, "a:b");
		assertProblem(operate("transfer-leadership", "c:3"), 404, "c:3 is not a server of cluster 'submarine-server'");
		assertProblem(operate("transfer-leadership", "a:1"), 400,
				"a:1 because that is the server that received the request");
		assertProblem(operate("expel", null), 400, "The parameter 'member'");
		given(this.server.view()).willReturn(view(RaftRole.FOLLOWER, PEER));
		assertProblem(operate("transfer-leadership", null), 409, "b:2");
	}

	private WebEndpointResponse<?> operate(String operation, @Nullable String target) {
		return this.web.operate(null, NAME, operation, target, target, target, null, null, null, null, null, null,
				null);
	}

	private void assertProblem(WebEndpointResponse<?> answer, int status, String detail) {
		assertProblem(answer, status, detail, "NOT_APPLIED");
	}

	private void assertProblem(WebEndpointResponse<?> answer, int status, String detail, String outcome) {
		assertThat(answer.getStatus()).isEqualTo(status);
		assertThat(answer.getContentType()).hasToString("application/problem+json");
		assertThat(this.json.writeValueAsString(answer.getBody()))
			.startsWith("{\"status\":%s,\"detail\":\"".formatted(status))
			.contains(detail)
			.endsWith("\",\"outcome\":\"%s\"}".formatted(outcome));
	}

	@Test
	void leadershipIsTransferredAndSnapshotsAreWritten() {
		given(this.server.transferLeadership(any(Duration.class))).willReturn(CompletableFuture.completedFuture(null));
		given(this.server.transferLeadership(any(), any())).willReturn(CompletableFuture.completedFuture(null));
		given(this.server.takeSnapshot()).willReturn(CompletableFuture.completedFuture(null));
		assertDone("transfer-leadership", null, "This server is no longer the Raft leader.");
		assertDone("transfer-leadership", "b:2", "This server is no longer the Raft leader.");
		verify(this.server).transferLeadership(PEER, Duration.ofSeconds(5));
		assertDone("snapshot", null, "An up-to-date snapshot is stored.");
		given(this.server.takeSnapshot())
			.willReturn(CompletableFuture.failedFuture(new IllegalStateException("disk full")));
		assertProblem(operate("snapshot", null), 409, "disk full");
	}

	private void assertDone(String operation, @Nullable String target, String outcome) {
		assertAnswer(operate(operation, target), 200,
				"{\"cluster\":\"submarine-server\",\"operation\":\"%s\",\"outcome\":\"%s\"}".formatted(operation,
						outcome));
	}

	@Test
	void interruptedOperationRespondsWith503AndAnUnknownOutcome() {
		given(this.server.takeSnapshot()).willReturn(new CompletableFuture<>());
		Thread.currentThread().interrupt();
		assertProblem(operate("snapshot", null), 503, "interrupted", "UNKNOWN");
		assertThat(Thread.interrupted()).isTrue();
	}

	@Test
	void expellingAMemberRevokesItsLease() {
		given(this.members.find("m")).willReturn(Optional.of(member("m")));
		ClusterMetadataTemplate metadata = mock(ClusterMetadataTemplate.class);
		ClusterLeases leases = mock(ClusterLeases.class);
		given(this.cluster.metadata()).willReturn(metadata);
		given(metadata.leases()).willReturn(leases);
		assertProblem(operate("expel", "nobody"), 404, "No member with the ID 'nobody'");
		assertDone("expel", "m",
				"Member 'm' (incarnation 9) was removed. If the instance is still running, it registers again with a new incarnation.");
		verify(leases).revoke(9);
		willThrow(new NotAppliedException(Reason.LEASE_NOT_FOUND, "gone", null)).given(leases).revoke(anyLong());
		assertProblem(operate("expel", "m"), 404, "'m' (incarnation 9)");
		willThrow(new NotAppliedException(Reason.NO_QUORUM, "no quorum", null)).given(leases).revoke(anyLong());
		assertProblem(operate("expel", "m"), 503, "no quorum");
	}

	@Test
	void memberThatHasRegisteredAgainIsNotExpelled() {
		given(this.members.find("m")).willReturn(Optional.of(member("m")));
		assertProblem(this.web.operate(null, NAME, "expel", null, "m", null, null, null, null, null, null, null, 8L),
				409, "now has incarnation 9 instead of 8");
		verify(this.cluster, never()).metadata();
	}

	@Test
	void transferThatFailsAfterItHasBegunHasAnUnknownOutcome() {
		CompletableFuture<Void> transfer = new CompletableFuture<>() {
			@Override
			public boolean isDone() {
				// Fails only after the endpoint has seen that the transfer is in
				// progress.
				return !completeExceptionally(new IllegalStateException("timed out"));
			}
		};
		given(this.server.transferLeadership(any(Duration.class))).willReturn(transfer);
		assertProblem(operate("transfer-leadership", null), 503, "may still complete. Cause: timed out", "UNKNOWN");
	}

	@Test
	void oversizedParametersAreRefusedWithoutBeingRepeated() {
		String huge = "x".repeat(1_000_000);
		assertThat(List.<WebEndpointResponse<?>>of(this.web.status(null, huge), look(huge), operate(huge, null),
				operate("recover", huge), this.web.look(null, NAME, "leases", null, huge, null, null),
				this.web.operate(null, NAME, "drain", null, null, null, null, null, null, null, null, huge, null)))
			.allSatisfy((answer) -> assertAnswer(answer, 400,
					"{\"status\":400,\"detail\":\"A parameter of the request has 1000000 characters, but the limit is 2048.\",\"outcome\":\"NOT_APPLIED\"}"));
		assertProblem(this.web.operate(null, NAME, "put", null, null, null, "key", 0L, huge.repeat(3), null, null, null,
				null), 400, "accepts at most 2097152");
	}

	@Test
	void locationsOfAllMembersAreShown() {
		given(this.members.list()).willReturn(List.of(new ClusterMember("web", ClusterMember.Kind.CLIENT, NAME, "a", 0,
				URI.create("http://a:8080"), ClusterMember.State.UP, 9, TIME, Map.of())));
		assertThat(look("locations").getBody()).extracting("locations.web.httpAddress").isEqualTo("a:8080");
	}

	@Test
	void drainAndUndrainOperationsReportTheirOutcome() {
		assertDone("drain", null,
				"This instance is drained and is listed as draining. It remains the Raft leader until another server can take over.");
		given(this.cluster.view()).willReturn(view(RaftRole.FOLLOWER, PEER));
		assertDone("drain", null, "This instance is drained and is listed as draining. It is not the Raft leader.");
		assertDone("undrain", null, "This instance is in service.");
		verify(this.cluster).undrain();
		willThrow(new IllegalStateException("no server")).given(this.cluster).drain(any());
		assertProblem(operate("drain", null), 409, "could not be drained. Cause: no server");
	}

	@Test
	void incidentsOfTheLastHourAreShownNewestFirst() {
		Incident.Builder lost = Incident.newBuilder().setMemberKey(MemberKeys.SERVERS + "a:1");
		given(this.replica.incidents()).willReturn(List.of(lost.setWallMillis(TIME.toEpochMilli() - 1).build(),
				lost.setWallMillis(TIME.toEpochMilli()).build(), lost.setKind(Incident.Kind.RESTART).build(),
				Incident.newBuilder()
					.setWallMillis(TIME.plusSeconds(60).toEpochMilli())
					.setMemberKey(MemberKeys.SERVERS + "b:2")
					.setMemberRecord(ByteString.copyFromUtf8("{\"NODE_NAME\":\"shop-1\"}"))
					.build()));
		assertThat(ClusterDescriptors.Incidents.of(this.replica, TIME.plusSeconds(3600)).incidents()).containsExactly(
				new ClusterDescriptors.RecentIncident(TIME.plusSeconds(60), "MEMBER_LOST", "b:2", null, "shop-1"),
				new ClusterDescriptors.RecentIncident(TIME, "MEMBER_LOST", "a:1", null, null));
	}

}
