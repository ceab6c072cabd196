package io.submarine.cluster.metadata;

import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.submarine.cluster.ConditionFailedException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.store.MetadataTemplates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.core.ParameterizedTypeReference;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests values that are read or changed with another class than they were stored with.
 */
class ChangedClassTests {

	private static final ParameterizedTypeReference<Map<String, Object>> UNTYPED = new ParameterizedTypeReference<>() {
	};

	private static final ParameterizedTypeReference<List<OldLine>> OLD_LINES = new ParameterizedTypeReference<>() {
	};

	private final StateMachineClient client = new StateMachineClient();

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client);

	@AfterEach
	void stop() {
		this.client.stop();
	}

	@Test
	void customJsonSerializerKeepsUnknownProperties() {
		JsonMapper mapper = JsonMapper.builder()
			.propertyNamingStrategy(PropertyNamingStrategies.UPPER_CAMEL_CASE)
			.build();
		ClusterMetadataTemplate custom = MetadataTemplates.of(this.client, new MetadataSerializer() {

			@Override
			public byte[] serialize(Object value) {
				return mapper.writeValueAsBytes(value);
			}

			@Override
			public Object deserialize(byte[] bytes, Type type) {
				return mapper.readValue(bytes, mapper.constructType(type));
			}

		}, Duration.ofSeconds(5));
		custom.put("line", Map.of("Sku", "tea", "Count", 1, "Blocked", true));
		MetadataEntry<OldLine> updated = custom.update("line", OldLine.class, (old) -> new OldLine("tea", 2));
		assertThat(custom.get("line", UNTYPED)).contains(Map.of("Sku", "tea", "Count", 2, "Blocked", true));
		custom.put("line", new OldLine("tea", 3), WriteOptions.ifUnchanged(updated));
		assertThat(custom.get("line", UNTYPED)).contains(Map.of("Sku", "tea", "Count", 3, "Blocked", true));
	}

	@Test
	void classThatSharesOnlyOnePropertyErasesNothing() {
		this.metadata.put("shelf", Map.of("count", 1, "aisle", "B", "level", 4));
		this.metadata.update("shelf", OldLine.class, (old) -> new OldLine("tea", old.count() + 1));
		assertThat(this.metadata.get("shelf", UNTYPED))
			.contains(Map.of("sku", "tea", "count", 2, "aisle", "B", "level", 4));
	}

	/**
	 * Makes the same random change to a value with its own class and with an older class.
	 * The stored result must be the same, whichever way the older class writes it.
	 */
	@Test
	void changeByAnOlderClassHasTheSameResultAsByTheNewerClass() {
		for (int seed = 1; seed <= 200; seed++) {
			Random random = new Random(seed);
			NewOrder order = new NewOrder("ann", random.nextBoolean(), line(random, "gift"), lines(random, "open"),
					lines(random, "done"), new HashSet<>(lines(random, "set")), new LinkedHashMap<>());
			lines(random, "map").forEach((line) -> order.byName().put(line.sku(), line));
			this.metadata.put("order", order);
			int kind = random.nextInt(9);
			long changeSeed = random.nextLong();
			write(random.nextInt(5), (old) -> {
				change(kind, new Random(changeSeed), old.open(), old.done(), old.set(), old.byName(),
						(line) -> new OldLine(line.sku(), line.count() + 1), new OldLine("new", 1));
				return new OldOrder("Ann", new OldLine("gift", 9), old.open(), old.done(), old.set(), old.byName());
			});
			change(kind, new Random(changeSeed), order.open(), order.done(), order.set(), order.byName(),
					(line) -> new NewLine(line.sku(), line.count() + 1, line.price()), new NewLine("new", 1, null));
			assertThat(this.metadata.get("order", NewOrder.class)).as("seed %s", seed)
				.contains(new NewOrder("Ann", order.blocked(), new NewLine("gift", 9, order.gift().price()),
						order.open(), order.done(), order.set(), order.byName()));
		}
	}

	private static List<NewLine> lines(Random random, String name) {
		return new ArrayList<>(
				IntStream.range(0, 1 + random.nextInt(5)).mapToObj((i) -> line(random, name + i)).toList());
	}

	private static NewLine line(Random random, String sku) {
		return new NewLine(sku, random.nextInt(3),
				(random.nextInt(5) == 0) ? null : BigDecimal.valueOf(random.nextLong() >> random.nextInt(64), 2));
	}

	private static <L> void change(int kind, Random random, List<L> open, List<L> done, Set<L> set,
			Map<String, L> byName, UnaryOperator<L> edit, L fresh) {
		int index = random.nextInt(open.size());
		switch (kind) {
			case 0 -> Collections.shuffle(open, random);
			case 1 -> open.remove(index);
			case 2 -> open.add(index, fresh);
			case 3 -> open.replaceAll(edit);
			case 4 -> done.add(0, open.remove(index));
			case 5 -> set.add(fresh);
			case 6 -> byName.remove("map0");
			case 7 -> byName.put("renamed", byName.remove("map0"));
			default -> byName.replaceAll((name, line) -> edit.apply(line));
		}
	}

	private void write(int way, UnaryOperator<OldOrder> change) {
		MetadataEntry<OldOrder> read = this.metadata.getEntry("order", OldOrder.class).orElseThrow();
		OldOrder changed = change.apply(read.value());
		switch (way) {
			case 0 -> this.metadata.update("order", OldOrder.class, change);
			case 1 -> this.metadata.put("order", changed, WriteOptions.ifUnchanged(read));
			case 2 -> this.metadata.put("order", changed, WriteOptions.ifVersion(read.version()));
			case 3 -> this.metadata.async().put("order", changed, WriteOptions.ifRevision(read.modRevision())).join();
			default -> this.metadata
				.commit(Transaction.when("order").isUnchanged(read).thenDelete("other").thenPut("order", changed));
		}
	}

	@Test
	void generatedUntypedValueKeepsItsDigitsInAnUpdateOfAnotherProperty() {
		for (int seed = 1; seed <= 300; seed++) {
			Map<String, Object> value = new LinkedHashMap<>(
					Map.of("name", "x", "count", 1, "other", untyped(new Random(seed), 2)));
			this.metadata.put("map", value);
			value.put("count", 2);
			this.metadata.update("map", UNTYPED, (stored) -> {
				stored.put("count", 2);
				return stored;
			});
			assertThat(exactTree(this.metadata.get("map", byte[].class).orElseThrow())).as("seed %s", seed)
				.isEqualTo(exactTree(JsonMapper.shared().writeValueAsBytes(value)));
		}
	}

	private static JsonNode exactTree(byte[] json) {
		return JsonMapper.shared().reader(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS).readTree(json);
	}

	private static Object untyped(Random random, int depth) {
		return switch (random.nextInt((depth > 0) ? 9 : 7)) {
			case 0 -> random.nextInt();
			case 1 -> random.nextLong() >> random.nextInt(64);
			case 2 -> random.nextGaussian();
			case 3 -> BigDecimal.valueOf(random.nextLong() >> random.nextInt(64), 2);
			case 4 -> random.nextFloat();
			case 5 -> "text" + random.nextInt();
			case 6 -> random.nextBoolean();
			case 7 -> List.of(untyped(random, depth - 1), untyped(random, depth - 1));
			default -> Map.of("inner", untyped(random, depth - 1));
		};
	}

	@Test
	void untypedReadDoesNotRoundADecimalNumber() {
		Map<String, Object> prices = Map.of("a", new BigDecimal("12345678901234567.89"), "b", new BigDecimal("19.90"));
		this.metadata.put("a", prices);
		assertThat(this.metadata.get("a", UNTYPED)).contains(prices);
	}

	@Test
	void elementWithAnIdKeepsItsPropertiesWhenItIsChangedAndMovedAndItsReplacementDoesNot() {
		store("{'rows':[{'id':1,'text':'a','x':1},{'id':2,'text':'b','x':2}]}");
		this.metadata.update("a", Table.class, (old) -> new Table(List.of(new Row(2, "c"), new Row(3, "a"))));
		assertStored("{'rows':[{'id':2,'text':'c','x':2},{'id':3,'text':'a'}]}");
	}

	@Test
	void updateFailsIfItIsUnclearWhichElementOwnsAnUnknownProperty() {
		String different = "[{'sku':'a','count':1,'x':1},{'sku':'b','count':1,'x':2}]";
		String alike = "[{'sku':'a','count':1,'x':1},{'sku':'a','count':1,'x':2}]";
		Map.of(different, new OldLine("b", 2), alike, new OldLine("a", 1)).forEach((json, remaining) -> {
			store(json);
			assertThatNotApplied(Reason.INVALID_REQUEST)
				.isThrownBy(() -> this.metadata.update("a", OLD_LINES, (old) -> List.of(remaining)))
				.withMessageContaining("Give the elements an 'id' property");
			assertStored(json);
		});
	}

	@Test
	void propertiesThatTheClassReadsButDoesNotWriteAreNotBroughtBack() {
		store("{'name':'a','data':1,'note':'n','x':-0.0}");
		this.metadata.update("a", Renamed.class, (old) -> new Renamed(old.title() + "b", 2, null));
		assertStored("{'title':'ab','content':2,'x':-0.0}");
	}

	@Test
	void updateThatChangesNothingSkipsTheWrite() {
		store("{'x':1,'sku':'a','count':1}");
		assertThat(this.metadata.update("a", OldLine.class, (same) -> same).version()).isOne();
	}

	@Test
	void compareAndSwapOfATopLevelCollectionKeepsUnknownProperties() {
		this.metadata.put("a", Map.of("k", List.of(new OldLine("a", 2))),
				WriteOptions.ifUnchanged(store("{'k':[{'sku':'a','count':1,'x':1}]}")));
		assertStored("{'k':[{'sku':'a','count':2,'x':1}]}");
	}

	@Test
	void unconditionalPutAndCompareAndSwapWithAnUnrelatedClassReplaceTheValue() {
		this.metadata.put("a", new Row(1, "a"), WriteOptions.ifUnchanged(store("{'sku':'a'}")));
		assertStored("{'id':1,'text':'a'}");
		store("{'sku':'a','count':1,'x':1}");
		this.metadata.put("a", new OldLine("a", 2));
		assertStored("{'sku':'a','count':2}");
	}

	@Test
	void compareAndSwapThatHasToReadFirstStillReportsAConflict() {
		MetadataEntry<byte[]> outdated = store("{'sku':'a','count':1,'x':1}");
		store("{'sku':'b'}");
		assertThat(this.metadata.async()
			.put("a", new OldLine("a", 2), WriteOptions.ifUnchanged(outdated))
			.handle((entry, failure) -> failure)
			.join()).isInstanceOf(ConditionFailedException.class);
	}

	@Test
	void compareAndSwapSendsNothingIfTheStoredValueCannotBeRead() {
		MetadataEntry<byte[]> entry = store("{'sku':'a','count':1,'x':1}");
		this.client.failNext(() -> new ReadFailedException("no quorum", null));
		assertThatNotApplied(Reason.NO_QUORUM)
			.isThrownBy(() -> this.metadata.put("a", new OldLine("a", 2), WriteOptions.ifUnchanged(entry)));
		this.client.failNext(() -> new ReadFailedException("no quorum", null));
		assertThat(this.metadata.async()
			.put("a", new OldLine("a", 2), WriteOptions.ifUnchanged(entry))
			.handle((stored, failure) -> failure)
			.join()).isInstanceOf(NotAppliedException.class);
		assertStored("{'sku':'a','count':1,'x':1}");
	}

	@Test
	void valueOfAnUnrelatedClassIsNeverReadAsAnEmptyObject() {
		store("{'street':'Mill Lane'}");
		Stream
			.<Consumer<Class<OldLine>>>of((type) -> this.metadata.get("a", type),
					(type) -> this.metadata.list("a", type), (type) -> this.metadata.update("a", type, (same) -> same))
			.forEach((call) -> assertThatExceptionOfType(ReadFailedException.class)
				.isThrownBy(() -> call.accept(OldLine.class))
				.withMessageContaining("written for another type"));
		assertStored("{'street':'Mill Lane'}");
	}

	@Test
	void valueWithAnyKnownPropertyIsReadable() {
		store("{'x':1,'name':'a'}");
		assertThat(this.metadata.get("a", Renamed.class)).contains(new Renamed("a", null, null));
		assertThat(this.metadata.get("a", Marker.class)).isPresent();
		store("{}");
		assertThat(this.metadata.get("a", OldLine.class)).contains(new OldLine(null, 0));
	}

	private MetadataEntry<byte[]> store(String json) {
		return this.metadata.put("a", json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
	}

	private void assertStored(String json) {
		assertThat(this.metadata.get("a", byte[].class).orElseThrow()).asString().isEqualTo(json.replace('\'', '"'));
	}

	record OldLine(String sku, int count) {
	}

	record NewLine(String sku, int count, BigDecimal price) {
	}

	@JsonIgnoreProperties(ignoreUnknown = true)
	record OldOrder(String name, OldLine gift, List<OldLine> open, List<OldLine> done, Set<OldLine> set,
			Map<String, OldLine> byName) {
	}

	record NewOrder(String name, boolean blocked, NewLine gift, List<NewLine> open, List<NewLine> done,
			Set<NewLine> set, Map<String, NewLine> byName) {
	}

	record Row(int id, String text) {
	}

	record Table(List<Row> rows) {
	}

	@JsonInclude(JsonInclude.Include.NON_NULL)
	record Renamed(@JsonAlias("name") String title, @JsonAlias("data") Object content,
			@JsonProperty("note") String remark) {
	}

	record Marker() {
	}

}
