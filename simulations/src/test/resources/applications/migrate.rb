# Migrates and uses a database as a Rails application does. The argument is its DATABASE_URL.
require "active_record"
require "fileutils"

FileUtils.mkdir_p("rails")
File.write("rails/1_create_by_rails.rb", <<~END)
  class CreateByRails < ActiveRecord::Migration[6.1]
    def change = create_table(:by_rails) { |table| table.timestamps }
  end
END
ActiveRecord::Base.establish_connection(ARGV.fetch(0))
ActiveRecord::MigrationContext.new("rails", ActiveRecord::SchemaMigration).migrate

class ByRail < ActiveRecord::Base; end
puts "rows: #{ByRail.transaction { ByRail.create! && ByRail.count }}"
