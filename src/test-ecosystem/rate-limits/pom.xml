<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>io.submarine</groupId>
		<artifactId>submarine-cluster-ecosystem-tests</artifactId>
		<version>0.1.0-SNAPSHOT</version>
	</parent>

	<artifactId>submarine-cluster-rate-limits-tests</artifactId>
	<name>Submarine Cluster with Bucket4j and Spring Cloud Gateway</name>
	<description>Runs Bucket4j's compatibility tests and real gateways, with the newest and the oldest supported Bucket4j version</description>

	<properties>
		<spring-cloud-gateway.version>5.1.1</spring-cloud-gateway.version>
	</properties>

	<dependencies>
		<dependency>
			<groupId>com.bucket4j</groupId>
			<artifactId>bucket4j_jdk17-core</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>com.bucket4j</groupId>
			<artifactId>bucket4j_jdk17-core</artifactId>
			<version>8.19.0</version>
			<type>test-jar</type>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.cloud</groupId>
			<artifactId>spring-cloud-starter-gateway-server-webflux</artifactId>
			<version>${spring-cloud-gateway.version}</version>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.cloud</groupId>
			<artifactId>spring-cloud-starter-gateway-server-webmvc</artifactId>
			<version>${spring-cloud-gateway.version}</version>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>com.giffing.bucket4j.spring.boot.starter</groupId>
			<artifactId>bucket4j-spring-boot-starter</artifactId>
			<version>${bucket4j-starter.version}</version>
			<scope>test</scope>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<!-- Replaces the starter's own version of this module, which could not be resolved. -->
		<dependency>
			<groupId>com.giffing.bucket4j.spring.boot.starter</groupId>
			<artifactId>bucket4j-spring-boot-starter-context</artifactId>
			<version>0.12.10</version>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.aspectj</groupId>
			<artifactId>aspectjweaver</artifactId>
			<scope>test</scope>
		</dependency>
	</dependencies>

	<build>
		<plugins>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-surefire-plugin</artifactId>
				<configuration>
					<!-- Bucket4j's tests spend most of their time sleeping. -->
					<systemPropertyVariables>
						<junit.jupiter.execution.parallel.enabled>true</junit.jupiter.execution.parallel.enabled>
						<junit.jupiter.execution.parallel.config.strategy>fixed</junit.jupiter.execution.parallel.config.strategy>
						<junit.jupiter.execution.parallel.config.fixed.parallelism>4</junit.jupiter.execution.parallel.config.fixed.parallelism>
						<tests.bucket4j>${bucket4j.version}</tests.bucket4j>
					</systemPropertyVariables>
					<!-- Selects the short form of Bucket4j's load tests. -->
					<environmentVariables>
						<CI>true</CI>
					</environmentVariables>
				</configuration>
				<executions>
					<execution>
						<!-- Spring Cloud Gateway is built with this version. -->
						<id>oldest-bucket4j</id>
						<phase>${tests.slow-phase}</phase>
						<goals>
							<goal>test</goal>
						</goals>
						<configuration>
							<reportNameSuffix>8.15.0</reportNameSuffix>
							<systemPropertyVariables>
								<tests.bucket4j>8.15.0</tests.bucket4j>
							</systemPropertyVariables>
							<classpathDependencyExcludes>com.bucket4j:bucket4j_jdk17-core</classpathDependencyExcludes>
							<additionalClasspathDependencies>
								<dependency>
									<groupId>com.bucket4j</groupId>
									<artifactId>bucket4j_jdk17-core</artifactId>
									<version>8.15.0</version>
								</dependency>
								<dependency>
									<groupId>com.bucket4j</groupId>
									<artifactId>bucket4j_jdk17-core</artifactId>
									<version>8.15.0</version>
									<classifier>tests</classifier>
								</dependency>
							</additionalClasspathDependencies>
						</configuration>
					</execution>
				</executions>
			</plugin>
		</plugins>
	</build>
</project>
