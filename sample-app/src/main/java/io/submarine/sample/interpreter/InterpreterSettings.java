package io.submarine.sample.interpreter;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * Configuration properties for launching interpreters and limiting their runs.
 *
 * @param defaultGroup the interpreter group for paragraphs that do not specify a group
 * @param command the program and initial arguments that launch an interpreter. By
 * default, this server's own Java installation and jar are run with the "interpreter"
 * profile
 * @param arguments additional arguments for the interpreter process, such as properties
 * that it needs besides the cluster addresses
 * @param logs the directory for the log files of interpreters
 * @param startLimit how long to wait for a launched interpreter to register as a member
 * before another server is tried
 * @param silenceLimit how long an interpreter that was launched by a server keeps running
 * when it cannot reach any server
 * @param runLimit the maximum duration of a run
 * @param maxOutput the maximum size of a run's stored output, measured after JSON
 * encoding
 * @param javaOptions options for the JVM that runs Java paragraphs. With the G1
 * collector, JShell cannot survive a full heap.
 * @param python the executable that runs Python paragraphs
 */
@ConfigurationProperties("sample.interpreter")
record InterpreterSettings(@DefaultValue("interpreter-1") String defaultGroup, @DefaultValue List<String> command,
		@DefaultValue List<String> arguments, @DefaultValue("interpreters") Path logs,
		@DefaultValue("60s") Duration startLimit, @DefaultValue("5m") Duration silenceLimit,
		@DefaultValue("10m") Duration runLimit, @DefaultValue("32KB") DataSize maxOutput, @DefaultValue( {
				"-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC" }) List<String> javaOptions,
		@DefaultValue("python3") String python){

}
