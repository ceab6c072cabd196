<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>io.submarine</groupId>
		<artifactId>submarine-cluster-compatibility-tests</artifactId>
		<version>0.1.0-SNAPSHOT</version>
	</parent>

	<artifactId>submarine-cluster-web-tests</artifactId>
	<name>Submarine Cluster's Sessions with MVC, WebFlux and Spring Security</name>

	<properties>
		<flood.requests>0</flood.requests>
		<abuse.seconds>0</abuse.seconds>
	</properties>

	<dependencies>
		<dependency>
			<groupId>io.submarine</groupId>
			<artifactId>submarine-cluster-test-support</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-session</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-websocket</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-webflux</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-security-oauth2-client</artifactId>
			<scope>test</scope>
		</dependency>
		<!-- The reference for our sessions. Spring Boot's module for it would replace our store in all tests. -->
		<dependency>
			<groupId>org.springframework.session</groupId>
			<artifactId>spring-session-jdbc</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>com.h2database</groupId>
			<artifactId>h2</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.seleniumhq.selenium</groupId>
			<artifactId>selenium-chrome-driver</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>com.bucket4j</groupId>
			<artifactId>bucket4j_jdk17-core</artifactId>
			<scope>test</scope>
		</dependency>
		<!-- Builds the example before the browser test runs its jar. -->
		<dependency>
			<groupId>io.submarine</groupId>
			<artifactId>submarine-cluster-chat-example</artifactId>
			<version>${project.version}</version>
			<type>pom</type>
			<scope>test</scope>
		</dependency>
	</dependencies>

	<build>
		<plugins>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-compiler-plugin</artifactId>
				<executions>
					<execution>
						<id>default-testCompile</id>
						<!-- Shares the browser with the integration tests, whose processes must not find web frameworks on their class path. -->
						<configuration>
							<compileSourceRoots>
								<root>${project.basedir}/src/test/java</root>
								<root>${maven.multiModuleProjectDirectory}/src/test-integration/src/test/java</root>
							</compileSourceRoots>
							<testIncludes>
								<include>**/browser/Chat*.java</include>
								<include>**/compatibility/*.java</include>
								<include>**/browser/Chromium.java</include>
								<include>**/browser/package-info.java</include>
							</testIncludes>
						</configuration>
					</execution>
				</executions>
			</plugin>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-surefire-plugin</artifactId>
				<configuration>
					<systemPropertyVariables>
						<flood.requests>${flood.requests}</flood.requests>
						<abuse.seconds>${abuse.seconds}</abuse.seconds>
					</systemPropertyVariables>
				</configuration>
				<executions>
					<!-- A browser is no part of "mvn test". -->
					<execution>
						<id>default-test</id>
						<phase>integration-test</phase>
					</execution>
				</executions>
			</plugin>
		</plugins>
	</build>

	<profiles>
		<profile>
			<id>long-faults</id>
			<properties>
				<flood.requests>1000000</flood.requests>
				<abuse.seconds>300</abuse.seconds>
				<tests.jvm-seconds>7200</tests.jvm-seconds>
			</properties>
			<dependencies>
				<!-- Runs the flood after the fault tests, whose time limits assume that the CPU is available. -->
				<dependency>
					<groupId>io.submarine</groupId>
					<artifactId>submarine-cluster-integration-tests</artifactId>
					<version>${project.version}</version>
					<type>pom</type>
					<scope>test</scope>
				</dependency>
			</dependencies>
		</profile>
	</profiles>
</project>
