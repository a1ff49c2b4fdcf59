# Runs Debian's Redmine on DATABASE_URL. The current folder is its instance, so the installation stays unchanged.
require "fileutils"
require "json"

REDMINE = "/usr/share/redmine"

unless File.exist?("Gemfile")
  FileUtils.mkdir_p(%w[config files log public tmp])
  File.write("config/database.yml", "production:\n  url: <%= ENV['DATABASE_URL'] %>\n")
  File.write("config/secret_key.txt", "test" * 16)
  File.write("Gemfile", "eval_gemfile '#{REDMINE}/Gemfile'\ngem 'mysql2', '~> 0.5.0'\ngem 'pg', '~> 1.2'\n")
end
ENV["BUNDLE_GEMFILE"] = File.expand_path("Gemfile")
ENV["BUNDLE_WITHOUT"] = "test"
ENV["DATABASE_URL"] = ENV.fetch("DATABASE_URL").sub(/^mysql:(.*)/, 'mysql2:\1?encoding=utf8mb4')
# Debian appends the name of an instance to a folder of its own.
ENV["REDMINE_INSTANCE"] = "../../../..#{Dir.pwd}"
Encoding.default_external = Encoding::UTF_8
Dir.chdir(REDMINE)
require "#{REDMINE}/config/environment"
require_relative "actions"

ActiveJob::Base.queue_adapter = :inline
ActionMailer::Base.perform_deliveries = false

# Prints each row as Active Record reads it.
def dump
  ActiveRecord::Base.connection.tables.each do |table|
    model = Class.new(ActiveRecord::Base) do
      self.table_name = table
      self.inheritance_column = nil
    end
    model.all.each { |row| puts "#{table} #{row.attributes.sort.inspect}" }
  end
end

# Prints a line for each round of writes, until standard input ends.
def write
  $stdout.sync = true
  until IO.select([$stdin], nil, nil, 0.5)
    Actions.new.write
    puts
  end
end

# Prints the error of each action, or null.
def act
  actions = Actions.new
  errors = Actions::ALL.to_h do |name|
    actions.public_send(name)
    [name, nil]
  rescue StandardError => error
    [name, error.full_message(highlight: false).lines.first(3).join]
  end
  puts JSON.generate(errors)
end

case ARGV.fetch(0)
when "migrate" then ActiveRecord::Base.connection.migration_context.migrate
when "install" then Redmine::DefaultData::Loader.load("en")
when "write" then write
when "dump" then dump
when "act" then act
else abort "unknown command #{ARGV[0]}"
end
