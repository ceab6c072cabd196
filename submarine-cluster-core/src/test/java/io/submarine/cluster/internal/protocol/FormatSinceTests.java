package io.submarine.cluster.internal.protocol;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Guards the compatibility of the protobuf schema, because newer releases must read older
 * logs and snapshots and communicate with older clients. Each message, field and enum
 * value declares the release that introduced it, and is listed in {@code
 * formats/all.txt}. The numbers and types in that file must not change, and a removed
 * field stays there as reserved. After you extend the schema, run with {@code
 * -Dformats.rewrite=true} to regenerate the file.
 */
class FormatSinceTests {

	private static final Path LIST = Path
		.of("src/test/resources/io/submarine/cluster/internal/protocol/formats/all.txt");

	@Test
	void everyMessageFieldAndEnumValueDeclaresTheReleaseThatIntroducedIt() {
		assertThat(list()).filteredOn((line) -> !line.endsWith(" reserved"))
			.hasSizeGreaterThan(200)
			.allSatisfy((line) -> assertThat(line).matches(".* since \\d+\\.\\d+"));
	}

	@Test
	void protobufSchemaMatchesTheCheckedInBaseline() throws IOException {
		List<String> list = list();
		if (Boolean.getBoolean("formats.rewrite")) {
			Files.createDirectories(LIST.getParent());
			Files.write(LIST, list);
		}
		assertThat(String.join("\n", list)).isEqualTo(String.join("\n", Files.readAllLines(LIST)));
	}

	private static List<String> list() {
		Set<FileDescriptor> files = new LinkedHashSet<>();
		collect(Service.getDescriptor(), files);
		collect(Snapshot.getDescriptor(), files);
		collect(FeedRequest.getDescriptor().getFile(), files);
		collect(Greeting.getDescriptor().getFile(), files);
		List<String> lines = new ArrayList<>();
		for (FileDescriptor file : files) {
			file.getEnumTypes().forEach((type) -> add(type, lines));
			file.getMessageTypes().forEach((type) -> add(type, lines));
		}
		return lines.stream().sorted().toList();
	}

	private static void collect(FileDescriptor file, Set<FileDescriptor> files) {
		if (file.getPackage().equals("submarine.cluster.v1") && files.add(file)) {
			file.getDependencies().forEach((dependency) -> collect(dependency, files));
		}
	}

	private static void add(Descriptor type, List<String> lines) {
		lines.add(type.getFullName() + " since " + type.getOptions().getExtension(Since.messageSince));
		for (FieldDescriptor field : type.getFields()) {
			lines.add("%s = %s %s since %s".formatted(field.getFullName(), field.getNumber(), kind(field),
					field.getOptions().getExtension(Since.since)));
		}
		DescriptorProto source = type.toProto();
		for (int i = 0; i < source.getReservedNameCount(); i++) {
			lines.add("%s.%s = %s reserved".formatted(type.getFullName(), source.getReservedName(i),
					source.getReservedRange(i).getStart()));
		}
		type.getEnumTypes().forEach((nested) -> add(nested, lines));
		type.getNestedTypes().forEach((nested) -> add(nested, lines));
	}

	private static void add(EnumDescriptor type, List<String> lines) {
		for (EnumValueDescriptor value : type.getValues()) {
			lines.add("%s.%s = %s since %s".formatted(type.getFullName(), value.getName(), value.getNumber(),
					value.getOptions().getExtension(Since.valueSince)));
		}
	}

	private static String kind(FieldDescriptor field) {
		String type = switch (field.getType()) {
			case MESSAGE -> field.getMessageType().getName();
			case ENUM -> field.getEnumType().getName();
			default -> field.getType().name().toLowerCase(Locale.ROOT);
		};
		String oneof = (field.getRealContainingOneof() != null) ? " in " + field.getRealContainingOneof().getName()
				: "";
		return (field.isRepeated() ? "repeated " : field.hasPresence() ? "optional " : "") + type + oneof;
	}

}
